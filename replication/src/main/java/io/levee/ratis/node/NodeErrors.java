package io.levee.ratis.node;

import io.levee.engine.EngineException;
import io.levee.leveldb.commit.EngineErrors;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;

/** Turns a failure inside a node into the exception of the API. */
final class NodeErrors {

  private NodeErrors() {}

  static StoreException of(Throwable failure) {
    if (failure instanceof StoreException known) {
      return known;
    }
    if (failure instanceof EngineException engine) {
      return EngineErrors.of(engine);
    }
    return failure instanceof IOException
        ? new StoreException(
            Code.DIRECTORY_UNUSABLE,
            "Cannot use the node's directory: "
                + failure
                + ". Check the disk, its free space, and that the node's user owns all files.",
            failure)
        : new StoreException(Code.STORE_FAILED, "The node has failed: " + failure, failure);
  }

  static StoreException refusal(String message) {
    return new StoreException(Code.CLUSTER_CONFIGURATION, message);
  }
}
