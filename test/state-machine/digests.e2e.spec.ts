import { describeLogs } from './digests/describe-logs.js';
import { slowLogs } from './digests/logs.js';

// A failure means that replicas of different versions would diverge. Fix the code: the recorded digests never change.
describeLogs(slowLogs);
