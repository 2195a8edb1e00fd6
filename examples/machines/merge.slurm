#!/usr/bin/env bash
# sbatch --dependency=afterany:JOB merge.slurm JOB: merges the shards after the last task has ended.
#SBATCH --job-name=dtest-merge
#SBATCH --output=merge.log
node_modules/.bin/dtest merge "parts/${1:?expected the ID of the array job}" --markdown summary.md
