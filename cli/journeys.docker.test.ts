// @module-tag gate
import { defineJourneys } from './testing/journeys.ts';

defineJourneys('docker');
