/**
 * Compiles a function of one parameter. The caller must ensure that a file cannot inject code into `body`.
 * Returns undefined if Node.js was started with `--disallow-code-generation-from-strings`.
 */
export function compileFunction(parameter: string, body: string): unknown {
  try {
    // oxlint-disable-next-line typescript/no-implied-eval -- callers insert only plain names and numbers
    return new Function(parameter, body);
  } catch (error) {
    if (error instanceof EvalError) return undefined;
    throw error;
  }
}

/** Whether a field's name is safe in quotes in compiled code: it cannot end the string or be `__proto__`. */
export function isPlainName(name: string): boolean {
  return /^[a-z][\w-]*$/i.test(name);
}
