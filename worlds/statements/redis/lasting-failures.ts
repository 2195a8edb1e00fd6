import type { StatementInterceptor } from '../../../core/system/statement.ts';

/**
 * Repeats the failures of Redis that a retry alone does not overcome, for as long as the interceptor
 * is set: READONLY until the caller reconnects, and NOSCRIPT until it sends a script again.
 */
export function withLastingFailures(interceptor: StatementInterceptor): StatementInterceptor {
  const demotedConnections = new Set<number>();
  const serversWithoutScripts = new Set<string>();
  return {
    async before(statement) {
      const decision = await interceptor.before?.(statement);
      const { access, callee, connection, transaction } = statement;
      const failure = decision?.kind === 'fail' ? decision.failure : undefined;
      const needsScript = access.verb.startsWith('EVALSHA') && transaction === 'idle';
      if (failure === 'read-only') demotedConnections.add(connection);
      if (failure === 'failover' && needsScript) serversWithoutScripts.add(callee);
      if (['EVAL', 'EVAL_RO', 'SCRIPT'].includes(access.verb)) serversWithoutScripts.delete(callee);
      if (decision !== undefined) return decision;
      if (demotedConnections.has(connection)) return { kind: 'fail', failure: 'read-only' };
      const lacksScript = needsScript && serversWithoutScripts.has(callee);
      return lacksScript ? { kind: 'fail', failure: 'failover' } : undefined;
    },
    after: (statement, reply) => interceptor.after?.(statement, reply),
    onLost: (statement) => interceptor.onLost?.(statement),
  };
}
