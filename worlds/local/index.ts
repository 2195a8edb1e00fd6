export { local } from './world.ts';
