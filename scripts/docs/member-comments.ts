// Reads descriptions that only the manual needs from the comments beside their code.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ts } from 'ts-json-schema-generator';

/**
 * Returns each member of a top-level interface, array of strings or object in a source file, with
 * its doc comment. Throws if a member has none. It leaves out spread and `@internal` members.
 */
export function readMemberComments(path: string, name: string): [string, string][] {
  const text = readFileSync(join(import.meta.dirname, '../..', path), 'utf8');
  const source = ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true);
  const members = source.statements.flatMap((statement) => listMembers(statement, name));
  if (members.length === 0) throw new Error(`expected ${path} to declare members of ${name}`);
  const described = members.map((member): [string, string] => {
    const label = getLabel(member);
    const range = ts.getLeadingCommentRanges(text, member.pos)?.at(-1);
    if (range === undefined) throw new Error(`expected a comment on ${label} in ${path}`);
    const comment = text.slice(range.pos + '/**'.length, range.end - '*/'.length);
    return [label, comment.replaceAll(/\s*\n\s*\*?\s*/g, ' ').trim()];
  });
  return described.filter(([, comment]) => !comment.startsWith('@internal'));
}

function listMembers(statement: ts.Statement, name: string): readonly ts.Node[] {
  if (ts.isInterfaceDeclaration(statement))
    return statement.name.text === name ? statement.members : [];
  if (!ts.isVariableStatement(statement)) return [];
  const { declarations } = statement.declarationList;
  let value = declarations.find((each) => each.name.getText() === name)?.initializer;
  if (value === undefined) return [];
  if (ts.isAsExpression(value)) value = value.expression;
  if (ts.isArrayLiteralExpression(value)) return value.elements.filter(ts.isStringLiteral);
  return ts.isObjectLiteralExpression(value) ? value.properties : [];
}

function getLabel(member: ts.Node): string {
  if (ts.isStringLiteral(member)) return member.text;
  return ts.getNameOfDeclaration(member as ts.Declaration)?.getText() ?? member.getText();
}
