// The program with which a Mac has the guest compiled into its cache, in a container that has a compiler.
import { buildGuest } from './build.ts';

buildGuest();
