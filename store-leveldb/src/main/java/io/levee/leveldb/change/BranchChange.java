package io.levee.leveldb.change;

import io.levee.leveldb.key.BranchRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PreparedRecord;
import io.levee.leveldb.key.PromiseRecord;
import io.levee.store.BranchOperation.Kind;
import java.util.Map;
import java.util.Optional;

/** The changes to XA branches. */
public sealed interface BranchChange extends Change {

  /**
   * A branch was prepared.
   *
   * @param branch the branch, with what it holds
   * @param messages what it will store, by ordinal; their bodies are written already
   * @param promises what it will do in collections and topics, by ordinal
   */
  record BranchPrepared(
      BranchImage branch,
      Map<Integer, PreparedRecord> messages,
      Map<Integer, PromiseRecord> promises)
      implements BranchChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] branchKey = Keys.branch(branch.number());
      out.put(branchKey, branch.record().toBytes(branchKey));
      messages.forEach((ordinal, message) -> {
        byte[] key = Keys.prepared(branch.number(), ordinal);
        out.put(key, message.toBytes(key));
      });
      promises.forEach((ordinal, promise) -> {
        byte[] key = Keys.promise(branch.number(), ordinal);
        out.put(key, promise.toBytes(key));
      });
      branch
          .holds()
          .forEach((ordinal, held) -> {
            byte[] key = Keys.hold(branch.number(), ordinal);
            out.put(key, held.record().toBytes(key));
          });
    }

    /** A delayed message in a prepared branch already has its id. */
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

  /**
   * A branch was committed, rolled back or forgotten, and its locks are released.
   *
   * @param branch the branch as it was
   * @param remembered the record that is kept until it is forgotten, if an operator ended it
   */
  record BranchEnded(BranchImage branch, Optional<BranchRecord> remembered)
      implements BranchChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] branchKey = Keys.branch(branch.number());
      remembered.ifPresentOrElse(
          record -> out.put(branchKey, record.toBytes(branchKey)), () -> out.delete(branchKey));
      branch.prepared().forEach(ordinal -> out.delete(Keys.prepared(branch.number(), ordinal)));
      branch.promises().keySet().forEach(each -> out.delete(Keys.promise(branch.number(), each)));
      branch.holds().keySet().forEach(ordinal -> out.delete(Keys.hold(branch.number(), ordinal)));
    }

    @Override
    public void applyTo(Image image) {
      image.endBranch(branch, remembered);
    }
  }

  /**
   * A prepared message will not be stored, so its body is deleted.
   *
   * @param message the message
   */
  record PreparedBodyErased(PreparedRecord message) implements BranchChange {

    @Override
    public void writeTo(WriteSet out) {
      EntryKeys.deleteChunks(message.entry(), out);
    }

    @Override
    public void applyTo(Image image) {
      // No counter included it yet.
    }
  }
}
