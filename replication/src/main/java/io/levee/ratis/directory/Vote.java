package io.levee.ratis.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.store.Crc32c;
import java.io.IOException;
import java.io.StringReader;
import java.util.Properties;
import java.util.Set;

/**
 * The content of {@code raft-meta}: Ratis's format, plus a checksum that Ratis ignores.
 *
 * @param votedFor the node that got the vote in {@code term}; empty if none did
 * @param checksummed false if Ratis has written the file, as it does for replication format 1
 */
public record Vote(long term, String votedFor, boolean checksummed) {
  public static Vote of(long term, String votedFor) {
    return new Vote(term, votedFor, true);
  }

  /** Throws an {@link IllegalArgumentException} if the bytes are damaged. */
  static Vote parse(byte[] bytes) throws IOException {
    Properties values = new Properties();
    values.load(new StringReader(new String(bytes, ISO_8859_1)));
    String checksum = (String) values.remove("checksum");
    if (!values.keySet().equals(Set.of("term", "votedFor"))) {
      throw new IllegalArgumentException("it does not hold a term and a vote");
    }
    Vote vote =
        new Vote(
            Long.parseLong(values.getProperty("term")),
            values.getProperty("votedFor"),
            checksum != null);
    if (checksum != null && !checksum.equals(vote.checksum())) {
      throw new IllegalArgumentException("its checksum is wrong");
    }
    return vote;
  }

  /** The checksum comes first, so that a truncated file does not pass for one without it. */
  byte[] toBytes() {
    return ("checksum=" + checksum() + "\n" + text()).getBytes(ISO_8859_1);
  }

  private String text() {
    return "term=" + term + "\nvotedFor=" + votedFor + "\n";
  }

  private String checksum() {
    return Integer.toHexString(Crc32c.of(text().getBytes(UTF_8)));
  }
}
