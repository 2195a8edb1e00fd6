/** A simulated program used something that is not simulated, so its run has no verdict. */
export class UnsupportedUse extends Error {
  override readonly name = 'UnsupportedUse';
}
