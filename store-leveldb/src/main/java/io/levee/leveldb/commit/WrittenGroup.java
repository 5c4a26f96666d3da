package io.levee.leveldb.commit;

import io.levee.engine.WritePipeline.PendingWrite;
import io.levee.leveldb.visible.Visible;
import java.util.List;
import java.util.OptionalLong;

/**
 * A group between its write and its publication. It refers to nothing that the next group changes.
 *
 * @param keys the keys of its batch; none if the group changed nothing
 * @param durable whether it and all earlier groups are synced once it is confirmed
 * @param syncBegunNanos when its write began, if that write syncs
 */
record WrittenGroup(
    List<PlannedCommit> planned,
    Visible.Update update,
    WrittenKeys keys,
    long commitNumber,
    boolean durable,
    PendingWrite write,
    OptionalLong syncBegunNanos) {}
