#!/usr/bin/env bash
# sbatch campaign.slurm: runs one campaign as an array of eight tasks. SEEDS and SYSTEMS are optional.
#SBATCH --job-name=dtest
#SBATCH --array=1-8
#SBATCH --cpus-per-task=1
#SBATCH --output=task-%a.log
#SBATCH --requeue
set -uo pipefail

# A requeued task resumes where it stopped, but a new job never sees an earlier one's results.
store=parts/$SLURM_ARRAY_JOB_ID/$SLURM_ARRAY_TASK_ID
if compgen -G "$store/campaign/*/campaign.json" >/dev/null; then
  work=(--resume latest)
else
  work=(--systems "${SYSTEMS:-raft}" --seeds "${SEEDS:-1..10000}" --shard "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT")
fi
node_modules/.bin/dtest campaign "${work[@]}" --workers "$SLURM_CPUS_PER_TASK" --store "$store" --quiet
