import { defineJourneys } from './testing/journeys.ts';

defineJourneys('docker');
