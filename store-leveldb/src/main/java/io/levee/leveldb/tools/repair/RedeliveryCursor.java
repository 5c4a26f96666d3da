package io.levee.leveldb.tools.repair;

import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.RedeliveryRecord;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.store.Position;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Reads the redelivery counts of a lane in pages, in step with the scan of its messages. */
final class RedeliveryCursor {

  private static final int PAGE = 1_000;

  private final SourceRecords source;
  private final Map<Long, RedeliveryRecord> page = new HashMap<>();
  private long readThrough;

  RedeliveryCursor(SourceRecords source) {
    this.source = source;
  }

  /** The count of a message; positions must be of one lane, and ascend. */
  Optional<RedeliveryRecord> at(Position position) {
    if (position.sequence() > readThrough) {
      page.clear();
      readThrough = Long.MAX_VALUE;
      source.scanWhile(
          Keys.redeliveries(
              position.destinationId(), position.lane(), position.sequence(), Long.MAX_VALUE),
          RedeliveryRecord::fromBytes,
          this::add);
    }
    return Optional.ofNullable(page.get(position.sequence()));
  }

  private boolean add(byte[] key, RedeliveryRecord record) {
    page.put(Keys.sequenceOf(key), record);
    if (page.size() == PAGE) {
      readThrough = Keys.sequenceOf(key);
    }
    return page.size() < PAGE;
  }
}
