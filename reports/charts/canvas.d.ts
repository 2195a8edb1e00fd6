// The types of Chart.js name the canvas of the DOM. Outside a page, it draws on this one.
// cspell:ignore SKRS
import type { Canvas, SKRSContext2D } from 'canvas';

declare global {
  type CanvasRenderingContext2D = SKRSContext2D;
  type HTMLCanvasElement = Canvas;
}
