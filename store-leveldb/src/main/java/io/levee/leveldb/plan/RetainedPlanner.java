package io.levee.leveldb.plan;

import io.levee.leveldb.change.DestinationChange.RetainedReplaced;
import io.levee.leveldb.change.DestinationImage;
import io.levee.leveldb.change.Intent;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.RetainedRecord;
import io.levee.leveldb.plan.draft.Draft;
import io.levee.store.Content;
import io.levee.store.Message;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.util.Optional;

/** Plans the retained last value of a destination. There is one, and it is read as a whole. */
final class RetainedPlanner {

  private RetainedPlanner() {}

  static void retain(Intent.Retain intent, Draft draft) {
    DestinationImage destination = draft.require(intent.destination());
    Message message = intent.message();
    long size = message.header().size() + message.body().size();
    if (message.body() instanceof Content || size > draft.limits().maxRetainedBytes()) {
      throw new StoreException(
          Code.MESSAGE_TOO_LARGE,
          ("Cannot retain a value of %d bytes for %s: a retained value must be at most"
                  + " %d bytes and must not be streamed.")
              .formatted(size, intent.destination(), draft.limits().maxRetainedBytes()));
    }
    draft.add(new RetainedReplaced(destination.id(), Optional.of(new RetainedRecord(message))));
    draft.outcome(Status.APPLIED, null);
  }

  static void clear(Intent.ClearRetained intent, Draft draft) {
    DestinationImage destination = draft.require(intent.destination());
    boolean retained = draft.get(Keys.retained(destination.id())).isPresent();
    if (retained) {
      draft.add(new RetainedReplaced(destination.id(), Optional.empty()));
    }
    draft.outcome(retained ? Status.APPLIED : Status.ABSENT, null);
  }
}
