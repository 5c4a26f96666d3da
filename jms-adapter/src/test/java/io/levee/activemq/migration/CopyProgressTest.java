package io.levee.activemq.migration;

import static org.awaitility.Awaitility.await;

import io.levee.activemq.Logged;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class CopyProgressTest {

  @Test
  void progressIsLoggedWhileTheCopyIsBlocked() throws IOException {
    Logged log = Logged.fromNowOn();
    try (CopyProgress progress = new CopyProgress(() -> false, Duration.ofMillis(20))) {
      progress.begin("queue://a\nb");
      progress.message();
      await().until(() -> log.has("Migrating: 1 messages so far, now copying queue://a\\u000ab"));
    }
  }
}
