import { Command } from 'commander';
import { dlqDropCommand } from './dlq-drop.ts';
import { dlqExportCommand } from './dlq-export.ts';
import { dlqListCommand } from './dlq-list.ts';
import { dlqOpenCommand } from './dlq-open.ts';
import { dlqRedriveCommand } from './dlq-redrive.ts';
import { dlqShowCommand } from './dlq-show.ts';

/** `sqs-once dlq`: open, list, export, redrive and drop the messages of a dead-letter queue. */
export function dlqCommand(): Command {
  return new Command('dlq')
    .description('Open a page for a dead-letter queue, or list, export, redrive and drop its messages.')
    .addCommand(dlqOpenCommand())
    .addCommand(dlqListCommand())
    .addCommand(dlqShowCommand())
    .addCommand(dlqExportCommand())
    .addCommand(dlqRedriveCommand())
    .addCommand(dlqDropCommand());
}
