// The lexical structure of SQL: https://www.postgresql.org/docs/current/sql-syntax-lexical.html.
import { mask } from '../../../core/secrets/mask.ts';
import { isSecretName } from '../../../core/secrets/positions.ts';

export interface Sql {
  /** The text, with the literals masked that are assigned to a name such as `password`. */
  readonly text: string;
  /** The text without comments, literals and parameters. */
  readonly shape: string;
  /** The shape of each command, in upper case. */
  readonly commands: readonly string[];
  /** The numbers of the parameters that are assigned to such a name. */
  readonly secretParameters: readonly number[];
}

/** A string may be truncated, so every token also ends with it. */
const token = new RegExp(
  [
    String.raw`(?<space>\s+|--[^\n]*|/\*[^]*?(?:\*/|$))`,
    String.raw`(?<literal>[eE]'(?:[^'\\]|\\[^]|'')*'?|[bBxXnN]?'(?:[^']|'')*'?` +
      String.raw`|(?<tag>\$(?:[\p{L}_][\p{L}\w]*)?\$)[^]*?(?:\k<tag>|$)` +
      String.raw`|\.?\d(?:[eE][+-]|[\w.])*)`,
    String.raw`\$(?<parameter>\d+)`,
    String.raw`(?<name>"(?:[^"]|"")*"?|[\p{L}_][\p{L}\w$]*)`,
    '[^]',
  ].join('|'),
  'gu',
);

/** Libraries generate the names of savepoints. */
const savepointName = /^((?:SAVEPOINT|RELEASE|ROLLBACK (?:\w+ )?TO)(?: SAVEPOINT)?) .+/i;

export function parseSql(source: string): Sql {
  let text = '';
  const shapes: string[] = [];
  let shape = '';
  let followsSecretName = false;
  const secretParameters: number[] = [];
  for (const { 0: whole, groups = {} } of source.matchAll(token)) {
    const { space, literal, parameter, name } = groups;
    text += literal !== undefined && followsSecretName ? `'${mask}'` : whole;
    if (parameter !== undefined && followsSecretName) secretParameters.push(Number(parameter));
    if (space !== undefined) {
      if (!shape.endsWith(' ')) shape += ' ';
      continue;
    }
    if (whole !== '=') followsSecretName = isSecretName(name?.replaceAll('"', '') ?? '');
    if (whole === ';') {
      shapes.push(shape);
      shape = '';
    } else {
      shape += (literal ?? parameter) === undefined ? whole : '?';
    }
  }
  const commands = [...shapes, shape]
    .map((each) => each.trim().replace(savepointName, '$1 ?'))
    .filter((each) => each !== '');
  return {
    text,
    shape: commands.join('; '),
    commands: commands.map((each) => each.toUpperCase()),
    secretParameters,
  };
}
