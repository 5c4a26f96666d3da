package io.levee.leveldb.change;

import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PreparedRecord;
import io.levee.leveldb.key.PromiseRecord;
import io.levee.store.BranchOperation.Kind;
import java.util.Map;

/**
 * A branch was prepared.
 *
 * @param branch the branch, with what it holds
 * @param messages what it will store, by ordinal; their bodies are written already
 * @param promises what it will do in collections and topics, by ordinal
 */
public record BranchPrepared(
    BranchImage branch, Map<Integer, PreparedRecord> messages, Map<Integer, PromiseRecord> promises)
    implements Change {

  @Override
  public void writeTo(WriteSet out) {
    byte[] branchKey = Keys.branch(branch.number());
    out.put(branchKey, branch.record().toBytes(branchKey));
    messages.forEach(
        (ordinal, message) -> {
          byte[] key = Keys.prepared(branch.number(), ordinal);
          out.put(key, message.toBytes(key));
        });
    promises.forEach(
        (ordinal, promise) -> {
          byte[] key = Keys.promise(branch.number(), ordinal);
          out.put(key, promise.toBytes(key));
        });
    branch
        .holds()
        .forEach(
            (ordinal, held) -> {
              byte[] key = Keys.hold(branch.number(), ordinal);
              out.put(key, held.record().toBytes(key));
            });
  }

  /** A delayed message that waits for the outcome has its number already. */
  @Override
  public void applyTo(Image image) {
    image.addBranch(branch);
    image.branches().prepared().add(branch, messages);
    for (PromiseRecord promise : promises.values()) {
      if (promise.kind() == Kind.APPEND_LATER) {
        image.usedContentId(promise.due().number());
      }
    }
  }
}
