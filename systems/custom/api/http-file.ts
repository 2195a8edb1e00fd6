// The syntax of `.http` files, as the HTTP clients of VS Code and JetBrains read them. A request may also have
// its body on its first line, and needs no `###` before it. Scripts are skipped, and never run.
import { METHODS } from 'node:http';
import { Variables, variableDefinition } from './http-variables.ts';

/** A request whose variables have been expanded. */
export interface Example {
  readonly line: number;
  /** Undefined if the text is no request. */
  readonly method: string | undefined;
  /** From `# @name`. */
  readonly label: string | undefined;
  url: string;
  readonly headers: Record<string, string>;
  readonly body: string[];
  /** Why it cannot be read. It quotes nothing, because a line may have a secret. */
  problem?: string;
}

const methods = [...METHODS, 'GRAPHQL', 'GRPC', 'WEBSOCKET'];
const version = /\s+HTTP\/[\d.]+(?: \(.*\))?$/;
/** A URL begins with a scheme, a path, a variable or a host. */
const urlStart = /^(?:[a-z]+:\/\/|\/|[{<][\w.-]+[}>]|localhost\b|\[|[\w-]+(?:\.[\w-]|:\d))/i;

export function parseHttpFile(text: string): {
  readonly examples: readonly Example[];
  readonly variables: Variables;
} {
  const lines = removeScripts(text).split('\n');
  const variables = new Variables(lines);
  const examples: Example[] = [];
  let part: 'none' | 'url' | 'headers' | 'body' = 'none';
  let label: string | undefined;
  for (const [at, raw] of lines.entries()) {
    if (variableDefinition.test(raw.trim())) continue;
    const expanded = variables.expand(raw, at + 1).trimEnd();
    const line = expanded.trim();
    if (/^(?:#|\/\/)/.test(line)) {
      if (line.startsWith('###')) part = 'none';
      label = /^(?:#|\/\/)\s*@name[\s=]+(\S+)/.exec(line)?.[1] ?? label;
      continue;
    }
    const current = examples.at(-1);
    const request = parseRequestLine(line, part === 'none');
    const [, header, content = ''] = /^([\w-]+)\s*:\s*(.*)$/.exec(line) ?? [];
    if (request !== undefined) {
      examples.push({ line: at + 1, label, headers: {}, ...request });
      part = request.body.length > 0 ? 'body' : 'url';
      label = undefined;
    } else if (part === 'none' || current === undefined) {
      if (line === '') continue;
      const problem = 'expected a request such as GET /items';
      const stray = { line: at + 1, method: undefined, label: undefined, url: '', problem };
      examples.push({ ...stray, headers: {}, body: [] });
      part = 'body';
    } else if (part === 'body') current.body.push(expanded);
    else if (line === '') part = 'body';
    else if (part === 'url' && /^\s*[?&]|^\s+\//.test(expanded))
      current.url += line.replace(version, '');
    else if (header === undefined)
      current.problem ??= `expected a header in line ${at + 1}, or an empty line before the body`;
    else {
      if (!/^(?:host|content-length)$/i.test(header))
        current.headers[header.toLowerCase()] = content;
      part = 'headers';
    }
  }
  return { examples, variables };
}

/** Blanks scripts, and the lines that name scripts or saved responses. The other lines keep their numbers. */
function removeScripts(text: string): string {
  return text
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(
      /^[ \t]*[<>][ \t]*\{%[^]*?(?:%\}|(?=^###)|(?![^]))|^\{\{[ \t]*$[^]*?^\}\}/gm,
      (script) => script.replaceAll(/[^\n]/g, ''),
    )
    .replaceAll(/^(?:(?:<>|>>!?)[ \t]+\S.*|[<>][ \t]+\S.*\.js[ \t]*|\?\? .*)$/gm, '');
}

/** A URL without a method is a request only at the beginning of a section. */
function parseRequestLine(
  line: string,
  isFirst: boolean,
): Pick<Example, 'method' | 'url' | 'body'> | undefined {
  const [, word = '', rest = ''] = /^(\S+)\s+(.*)$/.exec(line) ?? [];
  const given = isFirst ? word.toUpperCase() : word;
  const hasMethod = methods.includes(given) && (isFirst || urlStart.test(rest));
  const isUrl = urlStart.test(line) && /^\S*\/\S*$/.test(line.replace(version, ''));
  if (!hasMethod && !(isFirst && isUrl)) return undefined;
  const method = hasMethod ? given : 'GET';
  const target = hasMethod ? rest : line;
  // The editors allow spaces in a URL.
  if (version.test(target) || (method === 'GET' && !/\s[{[]/.test(target)))
    return { method, url: target.replace(version, ''), body: [] };
  const [, url = '', inline = ''] = /^(\S+)\s*(.*)$/.exec(target) ?? [];
  return { method, url, body: inline === '' ? [] : [inline] };
}

/** Returns the path and the query of a URL, or undefined if it is none. */
export function findTarget(url: string): string | undefined {
  if (!urlStart.test(url)) return undefined;
  const [, origin = '', rest = ''] = /^((?:[a-z]+:\/\/)?[^/?#]*)([^#]*)/i.exec(url) ?? [];
  // A variable without a value may end in a slash, or within a segment.
  if (/^\{[^}]*\}\w/.test(origin)) return undefined;
  return rest.startsWith('/') ? rest : `/${rest}`;
}
