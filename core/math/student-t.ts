/** Beyond this many degrees of freedom, critical values change by less than 1 %. */
const maxDegrees = 300;
const cache = new Map<string, number>();

/**
 * Returns the two-sided critical value of Student's t distribution: `|T|` exceeds it with
 * probability `alpha`. Fractional degrees of freedom are rounded down, which errs on the safe side.
 */
export function findCriticalValue(degreesOfFreedom: number, alpha: number): number {
  const degrees = Math.max(1, Math.min(maxDegrees, Math.floor(degreesOfFreedom + 1e-9)));
  const key = `${degrees} ${alpha}`;
  const known = cache.get(key);
  if (known !== undefined) return known;
  let low = 0;
  let high = Math.PI / 2;
  for (let step = 0; step < 50; step++) {
    const middle = (low + high) / 2;
    if (computeCentralProbability(middle, degrees) < 1 - alpha) low = middle;
    else high = middle;
  }
  const value = Math.sqrt(degrees) * Math.tan(high);
  cache.set(key, value);
  return value;
}

/** Returns P(|T| < √degrees · tan(angle)) (Abramowitz and Stegun 1964, 26.7.3 and 26.7.4). */
function computeCentralProbability(angle: number, degrees: number): number {
  const cosine = Math.cos(angle);
  const isOdd = degrees % 2 === 1;
  let term = isOdd ? cosine : 1;
  let sum = 0;
  for (let power = isOdd ? 1 : 0; power <= degrees - 2; power += 2) {
    sum += term;
    term *= (cosine * cosine * (power + 1)) / (power + 2);
  }
  const series = Math.sin(angle) * sum;
  return isOdd ? (2 / Math.PI) * (angle + series) : series;
}
