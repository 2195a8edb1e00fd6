import { ts as typescript } from 'ts-json-schema-generator';

const { SyntaxKind } = typescript;

export type Operator =
  | 'boundary'
  | 'negated comparison'
  | 'dropped condition'
  | 'dropped statement'
  | 'off by one'
  | 'swapped min and max';

/** A replacement of the characters from `start` up to `end` of a source file. */
export interface Mutation {
  readonly operator: Operator;
  readonly start: number;
  readonly end: number;
  readonly line: number;
  readonly original: string;
  readonly replacement: string;
  readonly trigger: Trigger;
}

/** The expression that a program must evaluate before a mutation can make a difference. */
export interface Trigger {
  readonly start: number;
  readonly end: number;
  /** A value for which it makes no difference: `a && b` equals `a` whenever `b` is true. */
  readonly harmlessValue?: boolean;
}

type Change = readonly [operator: Operator, replacement: string, trigger: Trigger];

/** Lists every mutation of the function bodies in a TypeScript source, in source order. */
export function listMutations(source: string): Mutation[] {
  const file = typescript.createSourceFile('', source, typescript.ScriptTarget.Latest, true);
  const mutations: Mutation[] = [];
  const visit = (node: typescript.Node): void => {
    // The arguments of a `throw` only word an error.
    if (typescript.isTypeNode(node) || typescript.isThrowStatement(node)) return;
    if (typescript.findAncestor(node.parent, typescript.isFunctionLike) !== undefined) {
      const start = node.getStart();
      const line = file.getLineAndCharacterOfPosition(start).line + 1;
      for (const [operator, replacement, trigger] of listChanges(node)) {
        const original = node.getText();
        mutations.push({ operator, start, end: node.end, line, original, replacement, trigger });
      }
    }
    node.forEachChild(visit);
  };
  file.forEachChild(visit);
  return mutations;
}

/** Returns the source with one mutation. */
export function applyMutation(source: string, { start, end, replacement }: Mutation): string {
  return source.slice(0, start) + replacement + source.slice(end);
}

function createTrigger(node: typescript.Node, harmlessValue?: boolean): Trigger {
  const span = { start: node.getStart(), end: node.end };
  return harmlessValue === undefined ? span : { ...span, harmlessValue };
}

function listChanges(node: typescript.Node): readonly Change[] {
  if (typescript.isBinaryExpression(node)) return listBinaryChanges(node);
  if (typescript.isExpressionStatement(node)) {
    return [['dropped statement', ';', createTrigger(node.expression)]];
  }
  if (typescript.isIfStatement(node) && isGuard(node)) {
    return [['dropped condition', ';', createTrigger(node.expression, false)]];
  }
  if (!typescript.isPropertyAccessExpression(node)) return [];
  const opposite = opposites.get(node.getText());
  return opposite === undefined ? [] : [['swapped min and max', opposite, createTrigger(node)]];
}

const opposites = new Map([
  ['Math.min', 'Math.max'],
  ['Math.max', 'Math.min'],
]);

/** Whether a statement only leaves its function or loop iteration early. */
function isGuard({ thenStatement, elseStatement }: typescript.IfStatement): boolean {
  const isExit =
    typescript.isReturnStatement(thenStatement) ||
    typescript.isBreakOrContinueStatement(thenStatement);
  return isExit && elseStatement === undefined;
}

const comparisons = new Map<typescript.SyntaxKind, readonly [operator: Operator, token: string]>([
  [SyntaxKind.LessThanToken, ['boundary', '<=']],
  [SyntaxKind.LessThanEqualsToken, ['boundary', '<']],
  [SyntaxKind.GreaterThanToken, ['boundary', '>=']],
  [SyntaxKind.GreaterThanEqualsToken, ['boundary', '>']],
  [SyntaxKind.EqualsEqualsEqualsToken, ['negated comparison', '!==']],
  [SyntaxKind.ExclamationEqualsEqualsToken, ['negated comparison', '===']],
]);

function listBinaryChanges(node: typescript.BinaryExpression): readonly Change[] {
  const { kind } = node.operatorToken;
  const left = node.left.getText();
  const right = node.right.getText();
  const comparison = comparisons.get(kind);
  if (comparison !== undefined) {
    const [operator, token] = comparison;
    return [[operator, `${left} ${token} ${right}`, createTrigger(node)]];
  }
  if (kind === SyntaxKind.AmpersandAmpersandToken || kind === SyntaxKind.BarBarToken) {
    const neutralValue = kind === SyntaxKind.AmpersandAmpersandToken;
    return [
      ['dropped condition', left, createTrigger(node.right, neutralValue)],
      ['dropped condition', right, createTrigger(node.left, neutralValue)],
    ];
  }
  const isSum = kind === SyntaxKind.PlusToken || kind === SyntaxKind.MinusToken;
  return isSum && right === '1' ? [['off by one', left, createTrigger(node)]] : [];
}
