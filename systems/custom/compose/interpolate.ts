/** The variables available to a Compose file. The process environment overrides the `.env` file. */
export type Variables = Readonly<Record<string, string | undefined>>;

/**
 * Expands `$NAME`, `${NAME:-default}` and the other forms, which may nest. `$$` is a literal dollar
 * sign. `onUnset` receives each variable that has neither a value nor a default.
 */
export function interpolate(
  text: string,
  variables: Variables,
  onUnset: (name: string) => void = () => undefined,
): string {
  const expand = (expression: string): string => {
    const match = /^([A-Za-z_]\w*)(?:(:?)([-?+])(.*))?$/s.exec(expression);
    if (match === null) {
      throw new Error(
        `expected a variable such as \${NAME:-default}, got \${${expression}}; write $$ for a literal $`,
      );
    }
    const [, name = '', colon, operator, operand = ''] = match;
    const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
    const isSet = value !== undefined && !(colon === ':' && value === '');
    const expandOperand = (): string => interpolate(operand, variables, onUnset);
    if (operator === '+') return isSet ? expandOperand() : '';
    if (isSet) return value;
    if (operator === '?') {
      throw new Error(`expected the variable ${name} to be set: ${expandOperand()}`);
    }
    if (operator === undefined) onUnset(name);
    return expandOperand();
  };

  const reference = /\$(\$|\{|[A-Za-z_]\w*)/g;
  let result = '';
  let position = 0;
  for (let match = reference.exec(text); match !== null; match = reference.exec(text)) {
    const [, token = ''] = match;
    result += text.slice(position, match.index);
    if (token === '{') {
      const end = findClosingBrace(text, reference.lastIndex);
      result += expand(text.slice(reference.lastIndex, end));
      reference.lastIndex = end + 1;
    } else {
      result += token === '$' ? '$' : expand(token);
    }
    position = reference.lastIndex;
  }
  return result + text.slice(position);
}

function findClosingBrace(text: string, start: number): number {
  let depth = 1;
  for (let at = start; at < text.length; at++) {
    if (text[at] === '{') depth++;
    if (text[at] === '}' && --depth === 0) return at;
  }
  // A default may contain an opening brace that is never closed.
  const last = text.lastIndexOf('}');
  if (last >= start) return last;
  throw new Error(`expected a closing brace in "${text}", got none; write $$ for a literal $`);
}
