-- Programs before 0.7.0 refuse this format. They must, because the steps would not run again after them.
PRAGMA user_version = 9;
