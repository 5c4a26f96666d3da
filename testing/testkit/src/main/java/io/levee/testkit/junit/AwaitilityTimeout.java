package io.levee.testkit.junit;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Raises Awaitility's default timeout of ten seconds, which a busy machine can miss. */
public final class AwaitilityTimeout implements BeforeAllCallback {

  @Override
  public void beforeAll(ExtensionContext context) {
    // The test kit is also on the class path of users' tests.
    if (context.getRequiredTestClass().getName().startsWith("io.levee.")) {
      Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    }
  }
}
