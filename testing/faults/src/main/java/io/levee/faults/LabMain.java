package io.levee.faults;

import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Options;
import io.levee.faults.shared.Lab;
import java.util.stream.Stream;

/** Runs one series inside a {@link Lab}. Arguments: the campaign, the series and the options. */
final class LabMain {
  private LabMain() {}

  public static void main(String[] arguments) throws Exception {
    Campaign<?> campaign =
        Campaigns.all().stream()
            .filter(row -> row.name().equals(arguments[0]))
            .findFirst()
            .orElseThrow();
    Options options = new Options(campaign, Stream.of(arguments).skip(2).toList());
    Lab.runInside(campaign, options, Integer.parseInt(arguments[1]));
    Runtime.getRuntime().halt(0);
  }
}
