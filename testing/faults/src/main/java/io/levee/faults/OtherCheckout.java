package io.levee.faults;

import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the modules of a checkout that a campaign runs against. Older commits have no groups. */
public record OtherCheckout(Path root) {

  /** Returns the folder of this module. */
  public Path faults() {
    return module("testing/faults", "fault-tests");
  }

  /** Returns the folder of the Narayana module. */
  public Path narayana() {
    return module("integrations/narayana", "narayana");
  }

  private Path module(String grouped, String flat) {
    return root.resolve(Files.isDirectory(root.resolve(grouped)) ? grouped : flat).toAbsolutePath();
  }
}
