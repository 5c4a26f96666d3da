package io.levee.cli.cluster;

import io.levee.cli.console.CommandGroup;
import picocli.CommandLine.Command;

/** {@code levee cluster}. */
@Command(
    name = "cluster",
    description = "Shows and changes the nodes of a replicated store.",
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
public final class ClusterCommand extends CommandGroup {}
