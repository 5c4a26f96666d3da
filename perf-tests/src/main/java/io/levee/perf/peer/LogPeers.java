package io.levee.perf.peer;

import java.nio.file.Path;
import java.util.List;

/** The logs that can be measured. */
public enum LogPeers {
  /** A topic, with a hundred messages in each commit. */
  LEVEE_PACKED,
  /** A topic, with one message in each commit. */
  LEVEE_SINGLE;

  private static final int PACKED = 100;

  /** Opens the named log in a directory that does not exist yet. */
  public static LogPeer open(String name, Path directory, Payload payload) throws Exception {
    return switch (Named.find(List.of(values()), name, "log")) {
      case LEVEE_PACKED -> new LeveeTopic(directory, payload, PACKED);
      case LEVEE_SINGLE -> new LeveeTopic(directory, payload, 1);
    };
  }
}
