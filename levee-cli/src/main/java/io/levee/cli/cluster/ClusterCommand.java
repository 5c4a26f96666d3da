package io.levee.cli.cluster;

import io.levee.cli.console.Exit;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code levee cluster}. */
@Command(
    name = "cluster",
    description = "Shows and changes the nodes of a replicated store.",
    mixinStandardHelpOptions = true,
    subcommands = {
      StatusCommand.class,
      TransferLeadershipCommand.class,
      PrepareStopCommand.class,
      AddCommand.class,
      RemoveCommand.class,
      VerifyCommand.class,
      DetachCommand.class
    },
    footer = {
      "",
      "Example:",
      "  export LEVEE_PEERS=a=mq1:61700,b=mq2:61700,c=mq3:61700",
      "  levee cluster status"
    })
public final class ClusterCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getErr());
    return Exit.USAGE;
  }
}
