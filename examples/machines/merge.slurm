#!/usr/bin/env bash
# sbatch --dependency=afterany:JOB merge.slurm: merges the shards after the last task has ended.
#SBATCH --job-name=dtest-merge
#SBATCH --output=merge.log
node_modules/.bin/dtest merge parts --markdown summary.md
