package io.levee.activemq;

import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a started adapter on an empty directory. */
public abstract class AdapterCase {

  @AutoClose protected StartedAdapter started;

  @BeforeEach
  protected final void startAdapter(@TempDir Path directory) throws Exception {
    started = new StartedAdapter(directory);
  }
}
