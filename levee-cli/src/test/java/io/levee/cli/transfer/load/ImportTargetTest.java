package io.levee.cli.transfer.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.admin.StorePlace;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImportTargetTest {

  @TempDir private Path directory;

  private StorePlace place() {
    return new StorePlace(directory, warning -> {});
  }

  @Test
  void abandoningANewStoreKeepsForeignFiles() throws IOException {
    try (ImportTarget target = new ImportTarget(place(), true)) {
      target.begin();
      Files.writeString(directory.resolve("notes"), "mine");
      target.abandon(ProgressListener.NONE);
    }
    assertThat(directory.toFile().list()).containsExactly("notes");
  }

  @Test
  void abandoningKeepsAStoreThatAnotherCommandCreatedFirst() throws IOException {
    try (MessageStore store = place().openOrMake()) {
      store.declare(Destination.queue("orders"));
    }
    try (ImportTarget target = new ImportTarget(place(), true)) {
      target.begin();
      target.abandon(ProgressListener.NONE);
    }
    try (MessageStore store = place().openReadOnly()) {
      assertThat(store.destinations()).hasSize(1);
    }
  }
}
