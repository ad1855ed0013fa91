/** Defines `odradek compose`, for the help and the completion. `runCompose` reads the arguments, which are Compose's. */
import type { Command } from 'commander';

export function addCompose(program: Command): void {
  program
    .command('compose')
    .description(
      "Run a command of docker compose, with Odradek in place of the project's Kafka images.",
    )
    .usage('[options] [options of docker compose] <command> [arguments...]')
    .argument('[arguments...]', 'a command of docker compose, such as up, logs, exec, ps or down')
    .option(
      '--image <name>',
      "use this ready image instead of building Odradek's (default: $ODRADEK_IMAGE)",
    )
    .option(
      '--keep <service>',
      'leave a service its own image; may be repeated (default: $ODRADEK_KEEP)',
    )
    .option(
      '--replace <service>',
      'replace a broker that keeps its image for its data; may be repeated',
    )
    .option(
      '--short-waits',
      "shorten Kafka's rebalance and Fetch waits (default: $ODRADEK_SHORT_WAITS)",
    )
    .allowUnknownOption()
    .addHelpText(
      'after',
      "\nOdradek edits no file, and its containers never get real Kafka's data. This needs Docker Compose 2.26 or newer." +
        '\nOptions such as -f, -p, --profile and --env-file work as in docker compose, whose --help lists them.' +
        '\nODRADEK_IMAGE_ALIASES=OWN=KNOWN declares that an image of your own is one that Odradek replaces.' +
        '\nWithout Docker, use odradek start --compose.',
    )
    .action((_, __, command: Command) => command.help());
}
