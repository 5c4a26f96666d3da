package io.levee.leveldb.engine.migration;

import io.levee.leveldb.engine.index.format.BatchHeader;
import io.levee.leveldb.engine.index.format.WalPrefix;
import io.levee.leveldb.engine.index.format.WalReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The readable batches of one log or mirror.
 *
 * @param file the file that was read
 * @param valid the batches before the first gap
 * @param afterGap the batches that were found after it
 * @param end how the file ends
 */
record BatchList(
    Path file, List<BatchHeader> valid, List<BatchHeader> afterGap, WalReader.End end) {

  /** Reads {@code file}; {@code before} is an upper bound for the sequence number before it. */
  static BatchList read(Path file, long before) throws IOException {
    List<BatchHeader> valid = new ArrayList<>();
    List<BatchHeader> afterGap = new ArrayList<>();
    WalReader.End end =
        WalReader.read(
            file,
            BatchHeader.BYTES,
            (offset, head, gap) -> {
              long last = valid.isEmpty() ? before : valid.getLast().lastSequence();
              BatchHeader.parse(offset, head)
                  .filter(b -> gap == WalReader.NONE || b.canFollowGap(gap, last, !valid.isEmpty()))
                  .ifPresent(gap == WalReader.NONE ? valid::add : afterGap::add);
            });
    return new BatchList(file, valid, afterGap, end);
  }

  /** Valid batches first, then those after the gap. */
  List<BatchHeader> all() {
    return Stream.concat(valid.stream(), afterGap.stream()).toList();
  }

  /** The last operation before the first gap; 0 if there is none. */
  long lastSequence() {
    return lastSequence(valid);
  }

  /** The last operation that can be read anywhere in the file; 0 if there is none. */
  long lastReadableSequence() {
    return lastSequence(all());
  }

  private static long lastSequence(List<BatchHeader> batches) {
    return batches.stream()
        .filter(batch -> batch.operations() > 0)
        .mapToLong(BatchHeader::lastSequence)
        .max()
        .orElse(0);
  }

  WalPrefix validPrefix() {
    return new WalPrefix(file, end.validBytes());
  }
}
