import typescript from 'typescript';
import { findNodes, parseModule } from './modules.js';

/** Creates a bundler plugin. One character beyond ASCII would make Node.js decode a whole chunk at every start. */
export function escapeNonAscii() {
  return {
    name: 'escape-non-ascii',
    // The bundler prints each chunk again after `renderChunk`.
    generateBundle(_, bundle) {
      for (const chunk of Object.values(bundle))
        chunk.code = escapeCode(chunk.fileName, chunk.code);
    },
  };
}

function escapeCode(path, code) {
  // A tag such as `String.raw` would see the escape.
  const tagged = findNodes(parseModule(path, code), typescript.isTaggedTemplateExpression);
  return code.replaceAll(/[^\0-\x7f]/g, (unit, at) =>
    tagged.some(({ pos, end }) => pos <= at && at < end)
      ? unit
      : `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
