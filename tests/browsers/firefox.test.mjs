// @ts-check

import { start_firefox } from "./support/firefox.mjs";
import { tour } from "./support/tour.mjs";
import { WORKING_DAY } from "./working-day.mjs";

tour("Firefox", start_firefox, WORKING_DAY);
