package io.levee.cli.transfer;

import static io.levee.cli.transfer.Transfers.fail;
import static io.levee.cli.transfer.Transfers.records;
import static io.levee.cli.transfer.Transfers.succeed;
import static io.levee.cli.transfer.Transfers.write;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports and imports of a subscription that was copied from JDBC without its noLocal flag. */
final class UnknownNoLocalTest {

  private static final String SUBSCRIPTION =
      "{'type':'subscription','destination':'topic://prices','clientId':'client:1','name':'all'";
  private static final String UNKNOWN = SUBSCRIPTION + ",'noLocalUnknown':true}";

  @TempDir Path root;

  @Test
  void aFailedImportLeavesNoNote() throws Exception {
    Path store = root.resolve("store");
    succeed("import", write(root, "{'destination':'orders','body':'kept'}"), store);
    assertThat(fail("import", write(root, UNKNOWN, "{'type':'other'}"), store)).contains("other");
    assertThat(
            fail(
                "import",
                write(root, SUBSCRIPTION + ",'noLocal':true,'noLocalUnknown':true}"),
                store))
        .contains("cannot have both");

    succeed("import", write(root, SUBSCRIPTION + "}"), store);
    assertThat(records(store)).noneMatch(line -> line.contains("noLocal"));
  }
}
