/**
 * Backups in an S3-compatible bucket. Only this package loads the AWS SDK, and only for a target in
 * a bucket. The SDK gets its region, credentials and defaults mode from here, since its own search
 * for each of them ends at a metadata service.
 */
@NullMarked
package io.quorate.tools.backup.s3;

import org.jspecify.annotations.NullMarked;
