package io.levee.leveldb.commit;

import io.levee.leveldb.plan.draft.Limits;
import java.time.InstantSource;

/** The part of {@code StoreOptions} that the commit path needs. The values are documented there. */
public record CommitSettings(
    Limits limits,
    long diskReserveBytes,
    long diskFloorBytes,
    int flushCommits,
    long flushIntervalMillis,
    InstantSource clock) {}
