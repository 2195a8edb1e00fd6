import { ImageData, createCanvas, loadImage } from 'canvas';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Bitmap, encodePng } from './encode-png.ts';

async function decode(png: Uint8Array): Promise<Bitmap> {
  const image = await loadImage(png);
  const { width, height } = image;
  const context = createCanvas(width, height).getContext('2d');
  context.drawImage(image, 0, 0);
  return { width, height, data: context.getImageData(0, 0, width, height).data };
}

const side = fc.integer({ min: 1, max: 9 });
const images = fc.tuple(side, side).chain(([width, height]) => {
  const length = 4 * width * height;
  return fc
    .uint8ClampedArray({ minLength: length, maxLength: length })
    .map((data) => new ImageData(data, width, height));
});

it("an image has the same pixels as with the canvas's own encoder", async () => {
  const property = fc.property(images, async (image) => {
    const canvas = createCanvas(image.width, image.height);
    const context = canvas.getContext('2d');
    context.putImageData(image, 0, 0);
    const png = encodePng(context.getImageData(0, 0, image.width, image.height));
    expect(await decode(png)).toEqual(await decode(canvas.toBuffer('image/png')));
  });
  await fc.assert(property);
});
