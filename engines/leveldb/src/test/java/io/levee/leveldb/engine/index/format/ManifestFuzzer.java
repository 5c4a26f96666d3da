package io.levee.leveldb.engine.index.format;

import static io.levee.testkit.fuzz.Outcomes.allowCorrupt;
import static io.levee.testkit.fuzz.Outcomes.check;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.engine.EngineException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Fuzzes {@link Manifest} and {@link AbandonedEdits}. The input lists edits, each preceded by a
 * length byte; they are written as a log with valid checksums.
 */
public final class ManifestFuzzer {

  private ManifestFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) {
    List<byte[]> edits = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(input); in.hasRemaining(); ) {
      byte[] edit = new byte[Math.min(in.get() & 0xFF, in.remaining())];
      in.get(edit);
      edits.add(edit);
    }
    try {
      allowCorrupt(() -> inspect(read(edits.toArray(byte[][]::new))));
    } catch (EngineException e) {
      // A well-formed manifest with another comparator is a foreign database, not damage.
      if (e.code() != EngineException.Code.DIRECTORY
          || !e.getMessage().contains("with the comparator")) {
        throw e;
      }
    }
  }

  /** A new database, then a flush, then a compaction. */
  public static List<byte[]> seeds() {
    String keys = "\11a\1\1\0\0\0\0\0\0" + "\11z\1\2\0\0\0\0\0\0";
    String created = edit("\1\32leveldb.BytewiseComparator" + "\2\3\11\0\3\4\4\0");
    String flushed = created + edit("\2\6\4\2" + "\7\0\5\144" + keys);
    String compacted = flushed + edit("\5\0\1a" + "\6\0\5" + "\7\1\7\144" + keys);
    return List.of(
        created.getBytes(ISO_8859_1), flushed.getBytes(ISO_8859_1), compacted.getBytes(ISO_8859_1));
  }

  static Manifest read(byte[]... edits) throws IOException {
    Path file = FuzzFiles.write("MANIFEST-000002", FuzzFiles.log(edits));
    byte[] current = (file.getFileName() + "\n").getBytes(ISO_8859_1);
    return Manifest.read(FuzzFiles.write("CURRENT", current).getParent());
  }

  private static String edit(String fields) {
    return (char) fields.length() + fields;
  }

  private static void inspect(Manifest manifest) {
    manifest.requireWhole();
    for (Manifest each : List.of(manifest, manifest.withoutAbandonedEdits(Set.of(5L)))) {
      for (long table : each.tables().keySet()) {
        check(each.level(table) >= 0, "negative level");
      }
    }
  }
}
