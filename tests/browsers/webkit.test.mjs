// @ts-check

import { tour } from "./support/tour.mjs";
import { start_webkit } from "./support/webkit.mjs";
import { INPUT_METHOD, WORKING_DAY } from "./working-day.mjs";

tour("WebKit", start_webkit, { ...WORKING_DAY, ...INPUT_METHOD });
