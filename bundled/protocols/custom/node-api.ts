// What `import … from 'dtest'` gives a protocol's file on a real node. Only the runner uses workloads and
// models, and has already validated them.
export { defineProtocol } from './define-protocol.ts';

const identity = <Definition>(definition: Definition): Definition => definition;

export { identity as defineChecker, identity as defineModel, identity as defineWorkload };
