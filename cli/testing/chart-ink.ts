/** Dark pixels in the title's region of a chart. */
export async function inkInTitle(path: string): Promise<number> {
  const { createCanvas, loadImage } = await import('canvas');
  const image = await loadImage(path);
  const context = createCanvas(image.width, image.height).getContext('2d');
  context.drawImage(image, 0, 0);
  const { data } = context.getImageData(0, 0, 1200, 68);
  return data.filter((value, at) => at % 4 === 0 && value < 128).length;
}
