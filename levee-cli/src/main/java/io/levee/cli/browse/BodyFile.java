package io.levee.cli.browse;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.message.BodyType;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.OpenWireValues;
import io.levee.leveldb.engine.directory.TargetChecks;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes a whole body to a new file, which gets its name only when it is complete. */
final class BodyFile {

  private static final int CHUNK_BYTES = 64 << 10;

  private BodyFile() {}

  /** Text is written as UTF-8, a map or stream as JSON, and anything else as bytes. */
  static void write(FoundMessage message, Path file) throws IOException {
    TargetChecks.requireOutsideStores(file);
    Path partial = Files.createTempFile(file.toAbsolutePath().getParent(), ".levee", ".partial");
    try {
      try (InputStream in = new BufferedInputStream(message.openBody());
          OutputStream out = Files.newOutputStream(partial)) {
        copy(message.bodyType(), in, out);
      }
      Files.move(partial, file);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private static void copy(BodyType type, InputStream in, OutputStream out) throws IOException {
    switch (type) {
      case TEXT -> {
        try (Writer text = new OutputStreamWriter(out, StandardCharsets.UTF_8)) {
          String chunk = OpenWireValues.readText(in, CHUNK_BYTES);
          while (!chunk.isEmpty()) {
            text.write(chunk);
            chunk = OpenWireValues.readText(in, CHUNK_BYTES);
          }
        }
      }
      case MAP -> new ObjectMapper().writeValue(out, PrintableValues.whole(in));
      case STREAM ->
          new ObjectMapper()
              .writeValue(out, PrintableValues.listView(in, PrintableValues.UNLIMITED).value());
      default -> in.transferTo(out);
    }
  }
}
