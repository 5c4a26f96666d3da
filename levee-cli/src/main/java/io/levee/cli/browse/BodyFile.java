package io.levee.cli.browse;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.message.BodyStream;
import io.levee.cli.message.FoundMessage;
import io.levee.leveldb.engine.directory.TargetChecks;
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

  private static final int UNLIMITED = Integer.MAX_VALUE - 8;

  private BodyFile() {}

  /** Text is written as UTF-8, a map or stream as JSON, and anything else as bytes. */
  static void write(FoundMessage message, Path file) throws IOException {
    TargetChecks.requireOutsideStores(file);
    Path partial = Files.createTempFile(file.toAbsolutePath().getParent(), ".levee", ".partial");
    try {
      try (InputStream in = BodyStream.open(message);
          OutputStream out = Files.newOutputStream(partial)) {
        copy(BodyStream.type(message), in, out);
      }
      Files.move(partial, file);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private static void copy(BodyStream.Type type, InputStream in, OutputStream out)
      throws IOException {
    switch (type) {
      case TEXT -> {
        try (Writer text = new OutputStreamWriter(out, StandardCharsets.UTF_8)) {
          new OpenWireStringReader(in).transferTo(text);
        }
      }
      case MAP -> new ObjectMapper().writeValue(out, PrimitiveValues.map(in, UNLIMITED).value());
      case STREAM ->
          new ObjectMapper().writeValue(out, PrimitiveValues.list(in, UNLIMITED).value());
      default -> in.transferTo(out);
    }
  }
}
