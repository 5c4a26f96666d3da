package io.levee.faults.xa;

import java.nio.file.Path;

/** In which of its two roles Levee is the resource. */
public enum Rig {
  /** The embedded store, an {@code XAResource} by itself; halted at its writes. */
  STORE {
    @Override
    Messages open(Path directory) {
      return new StoreMessages(storeIn(directory));
    }

    @Override
    Path storeIn(Path directory) {
      return directory.resolve("levee");
    }
  },
  /** An ActiveMQ broker over the store, with JMS clients; halted at the calls of its resources. */
  BROKER {
    @Override
    Messages open(Path directory) throws Exception {
      return new BrokerMessages(directory);
    }

    @Override
    Path storeIn(Path directory) {
      return directory.resolve("levee").resolve("store");
    }
  };

  /** Opens it in the directory of a round. */
  abstract Messages open(Path directory) throws Exception;

  /** Where its store lies. */
  abstract Path storeIn(Path directory);
}
